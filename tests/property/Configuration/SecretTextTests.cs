using Drcm.StateMachine.Configuration;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

public sealed class SecretTextTests
{
    [Theory]
    [InlineData("fence = fence_ipmi, ip=192.0.2.1, password=abc", "fence = fence_ipmi, ip=192.0.2.1, password=***")]
    [InlineData("fence = fence_ipmi, password=abc, ip=192.0.2.1", "fence = fence_ipmi, password=***, ip=192.0.2.1")]
    [InlineData("fence = fence_ipmi, \"password=a, \"\"b\"\"\", ip=192.0.2.1", "fence = fence_ipmi, \"password=***\", ip=192.0.2.1")]
    [InlineData("fence = fence_ipmi, password=\"a, b\", ip=192.0.2.1", "fence = fence_ipmi, password=***, ip=192.0.2.1")]
    [InlineData("fence = fence_vmware, api-token=abc\r\nnodename = n1", "fence = fence_vmware, api-token=***\r\nnodename = n1")]
    [InlineData("service:web, with=none, start_timeout=30", "service:web, with=none, start_timeout=30")]
    [InlineData("db, db, ocf:heartbeat:mysql user=db test_passwd=abc", "db, db, ocf:heartbeat:mysql user=db test_passwd=***")]
    [InlineData("db, db, ocf:a:b user=db password='a, b'", "db, db, ocf:a:b user=db password=***")]
    [InlineData("d, //s/d, /d, \"cifs.sh --options user=a,password=b\"", "d, //s/d, /d, \"cifs.sh --options user=a,password=***")]
    [InlineData("app, root:root, run --password abc -v, stop", "app, root:root, run --password *** -v, stop")]
    [InlineData("app, root:root, run postgres://ann:abc@db/shop, stop", "app, root:root, run postgres://***@db/shop, stop")]
    [InlineData("webhook, url=https://example.com/T1/abc, name=chat", "webhook, url=https://example.com/***, name=chat")]
    [InlineData("webhook, \"url=https://example.com?for=a,b\", name=chat", "webhook, \"url=https://example.com/***\", name=chat")]
    [InlineData("keep_alive_ip = 192.0.2.1 # see https://example.com/a", "keep_alive_ip = 192.0.2.1 # see https://example.com/a")]
    public void Hide_Option_HidesOnlySecrets(string line, string shown) => Assert.Equal(shown, SecretText.Hide(line));
}
