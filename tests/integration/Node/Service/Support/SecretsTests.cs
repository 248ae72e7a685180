using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Service.Support;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

/// <summary>What a report hides, and what it must leave readable.</summary>
public sealed class SecretsTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(
        "fence = a, ip=h, password=two words, lanplus=1",
        "fence = a, ip=h, password=***, lanplus=1",
        "two words"
    )]
    [InlineData("fence = a, password = Sesame77 # the board", "fence = a, password = ***", "Sesame77")]
    [InlineData("fence = a, \"passwd=a,b \"\"c\"\" #d\", ip=h", "fence = a, \"passwd=***\", ip=h", "a,b \"c\" #d")]
    [InlineData("fence = a, community=x\\#yz1", "fence = a, community=***", "x#yz1")]
    [InlineData("# fence = a, password=FormerOne1", "# fence = a, password=***", "FormerOne1")]
    [InlineData(
        "webhook, url=https://h.example/hook/T0k3n9, name=x",
        "webhook, url=https://h.example/***, name=x",
        "T0k3n9"
    )]
    [InlineData(
        "webhook,url=https://bot:Pw1234@h/?k=Qu3ry77,name=x",
        "webhook,url=https://bot:***@h/***,name=x",
        "Qu3ry77"
    )]
    [InlineData(
        "db, m, ocf:heartbeat:mysql test_passwd=Ocf5ecret port=1",
        "db, m, ocf:heartbeat:mysql test_passwd=*** port=1",
        "Ocf5ecret"
    )]
    [InlineData("s, \"mount -o user=u,password=Cif5,ro=1\"", "s, \"mount -o user=u,password=***,ro=1\"", "Cif5")]
    [InlineData("a, u:g, PGPASSWORD='it is' psql, b", "a, u:g, PGPASSWORD='***' psql, b", "it is")]
    [InlineData("a, u:g, run --api-token Tok123 -v", "a, u:g, run --api-token *** -v", "Tok123")]
    [InlineData("a, u:g, run --api-key Key123 -v", "a, u:g, run --api-key *** -v", "Key123")]
    [InlineData("shop, ssl_passphrase_command = echo Phr4se", "shop, ssl_passphrase_command = echo ***", "Phr4se")]
    [InlineData("a, curl -uann:Pw1234 x", "a, curl -uann:*** x", "Pw1234")]
    [InlineData("a, curl -fsu ann:Pw1234 x", "a, curl -fsu ann:*** x", "Pw1234")]
    [InlineData("a, curl --user=ann:Pw1234 x", "a, curl --user=ann:*** x", "Pw1234")]
    [InlineData("a, http://ann:ab'cd@h:81/a@b", "a, http://ann:***@h:81/a@b", "ab'cd")]
    [InlineData("a, psql postgresql://ann:ab/cd@h/db", "a, psql postgresql://ann:***@h/db", "ab/cd")]
    [InlineData("a, u:g, mysqladmin -u root -pMy5ql ping", "a, u:g, mysqladmin -u root -p*** ping", "My5ql")]
    [InlineData("""a, curl -d "{\"password\":\"Js0n\"}" x""", """a, curl -d "{\"password\":\"***\"}" x""", "Js0n")]
    [InlineData("""a, curl -d "{\"api_key\":\"Js0n\"}" x""", """a, curl -d "{\"api_key\":\"***\"}" x""", "Js0n")]
    [InlineData("""a, curl -d '{"apiKey":"Js0n"}' x""", """a, curl -d '{"apiKey":"***"}' x""", "Js0n")]
    [InlineData("""a, curl -d "{'password':'Js0n'}" x""", """a, curl -d "{'password':'***'}" x""", "Js0n")]
    [InlineData(
        """a, "curl -d '{""password"":""Js0n"",""b"":1}'", fall=2""",
        """a, "curl -d '{""password"":""***"",""b"":1}'", fall=2""",
        "Js0n"
    )]
    [InlineData("a, curl -H X-Auth-Key:K3y77 x", "a, curl -H X-Auth-Key:*** x", "K3y77")]
    [InlineData("""a, curl -d '{"secretKey":"K3y77"}' x""", """a, curl -d '{"secretKey":"***"}' x""", "K3y77")]
    [InlineData("a, curl -H 'Cookie: id=K3y77' x", "a, curl -H 'Cookie: ***' x", "id=K3y77")]
    [InlineData("a, curl -H 'Authorization: Splunk K3y77' x", "a, curl -H 'Authorization: Splunk ***' x", "K3y77")]
    [InlineData("a, \"curl -u \"\"mon:Js0n\"\" a,b\"", "a, \"curl -u \"\"mon:***\"\" a,b\"", "Js0n")]
    [InlineData("a, curl -s -b id=K3y77 x", "a, curl -s -b *** x", "id=K3y77")]
    [InlineData("a, curl -b a=1 -sfbid=K3y77 x", "a, curl -b *** -sfb*** x", "id=K3y77")]
    [InlineData("a, curl --user 'mon:a b K3y77' x", "a, curl --user 'mon:***' x", "a b K3y77")]
    [InlineData("a, check_http -a 'mon:a b K3y77' x", "a, check_http -a 'mon:***' x", "a b K3y77")]
    [InlineData("a, mysql -uroot '-pa K3y77' x", "a, mysql -uroot '-p***' x", "a K3y77")]
    [InlineData("a, run \"--password=a K3y77\" x", "a, run \"--password=***\" x", "a K3y77")]
    [InlineData("a, env 'PGPASSWORD=a K3y77' psql", "a, env 'PGPASSWORD=***' psql", "a K3y77")]
    [InlineData("a, sh -c 'PGPASSWORD=K3y77 psql'", "a, sh -c 'PGPASSWORD=*** psql'", "K3y77")]
    [InlineData("a, curl -H X-Vault-Token:V4ult x", "a, curl -H X-Vault-Token:*** x", "V4ult")]
    [InlineData("a, curl -H 'X-Auth-Key: K3y77' x", "a, curl -H 'X-Auth-Key: ***' x", "K3y77")]
    [InlineData("a, curl -H 'Authorization: ApiKey K3y77' x", "a, curl -H 'Authorization: ApiKey ***' x", "K3y77")]
    [InlineData("""a, curl -d '{"secret_key":"K3y77"}' x""", """a, curl -d '{"secret_key":"***"}' x""", "K3y77")]
    [InlineData("a, curl -H 'Authorization: Bearer B3arer' x", "a, curl -H 'Authorization: Bearer ***' x", "B3arer")]
    [InlineData(
        "a, curl https://h/ping/0f1e2d3c4b5a69788796a5b4",
        "a, curl https://h/ping/***",
        "0f1e2d3c4b5a69788796a5b4"
    )]
    public void Hide_SecretInTheConfiguration_IsHiddenThereAndWhereverItIsQuoted(
        string line,
        string shown,
        string secret
    )
    {
        var secrets = Of(line);

        Assert.Equal(shown, secrets.Hide(line));
        Assert.Equal("it said <***>", secrets.Hide($"it said <{secret}>"));
    }

    [Theory]
    [InlineData("service:web start token 17: exit code 0")]
    [InlineData("webhook, secret_file=/etc/drcm/.auth/webhook, name=alerts")]
    [InlineData("check, url=http://localhost:8080/health, value, true")]
    public void Hide_OrdinaryText_Stays(string line) =>
        Assert.Equal(
            line,
            Of("# fence = agent, key=value\nwebhook, url=https://h/alerts\nfence = a, passive=true").Hide(line)
        );

    [Theory]
    [InlineData("fence = a, password=\"a, b\", ip=h", "fence = a, password=***, ip=h")]
    [InlineData("fence = a, api-token=abc\nnodename = n1", "fence = a, api-token=***\nnodename = n1")]
    [InlineData("db, db, ocf:a:b user=db password='a, b'", "db, db, ocf:a:b user=db password='***'")]
    [InlineData("run postgres://ann:abc@db/shop, stop", "run postgres://ann:***@db/shop, stop")]
    [InlineData("webhook, \"url=https://h?for=a,b\", name=chat", "webhook, \"url=https://h?***\", name=chat")]
    [InlineData("/usr/lib/check_mysql -P 3306 -u mon -p abc", "/usr/lib/check_mysql -P 3306 -u mon -p ***")]
    [InlineData("mongosh -u mon -p abc --eval 1", "mongosh -u mon -p *** --eval 1")]
    [InlineData("check_http -e 200,301 -a ann:abc", "check_http -e 200,301 -a ann:***")]
    [InlineData("mysql -h a,b -pabc", "mysql -h a,b -p***")]
    [InlineData("check_ldap -p 389 -P abc", "check_ldap -p 389 -P ***")]
    [InlineData("check_http -p 80 -a ann:abc -u /", "check_http -p 80 -a ann:*** -u /")]
    [InlineData("check_snmp -H sw -C abc -c 5", "check_snmp -H sw -C *** -c 5")]
    [InlineData("/usr/bin/redis-cli -h db -a abc ping", "/usr/bin/redis-cli -h db -a *** ping")]
    [InlineData("ipmitool -H board -p 623 -P abc power status", "ipmitool -H board -p 623 -P *** power status")]
    [InlineData("http://ann:abc", "http://ann:***")]
    [InlineData("run redis://:ab/cd@h", "run redis://:***@h")]
    [InlineData("run --dsn=app:abc@tcp(h)/shop", "run --dsn=app:***@tcp(h)/shop")]
    [InlineData("password => 'abc', [secret] => abc", "password => '***', [secret] => ***")]
    [InlineData("{\"password\"=>\"abc\"}", "{\"password\"=>\"***\"}")]
    [InlineData("User:app Password:abc password : abc", "User:app Password:*** password : ***")]
    [InlineData("ALTER ROLE a PASSWORD 'a''b';", "ALTER ROLE a PASSWORD '***';")]
    [InlineData("CREATE USER a IDENTIFIED BY 'abc'", "CREATE USER a IDENTIFIED BY '***'")]
    [InlineData("<password>abc</password>", "<password>***</password>")]
    [InlineData("http://db:8080", "http://db:8080")]
    [InlineData(@"run --password one\ two -v", "run --password *** -v")]
    [InlineData("run secret_id=abc bypass=1", "run secret_id=*** bypass=1")]
    [InlineData("ip = 192.0.2.1 # see https://example.com/a", "ip = 192.0.2.1 # see https://example.com/a")]
    public void Shown_Text_HidesOnlySecrets(string line, string shown) => Assert.Equal(shown, Secrets.Shown(line));

    [Fact]
    public void EventLine_StoredByAnEarlierRelease_HasNoSecret()
    {
        var stored = new ReasonedEvent(
            new AlertSent("http://u:Sesame77@h/ answers 401"),
            "+ check:a: http://h/?token=Sesame77"
        );

        var line = EventLines.Of(
            default,
            0,
            default,
            new EventBatch(default, "node:n1", [stored]),
            stored,
            isEffective: true
        );

        Assert.Equal(("http://u:***@h/ answers 401", "+ check:a: http://h/?token=***"), (line.Detail, line.Reason));
    }

    [Fact]
    public void Hide_SecretIsCutOff_TheRestIsHidden() =>
        Assert.Equal(
            "login with ***…",
            Of("fence = a, password=correct-horse-battery").Hide("login with correct-horse…")
        );

    /// <summary>Without the word, the state would not be one.</summary>
    [Fact]
    public void State_PasswordIsAWordOfTheConfiguration_StaysReadable()
    {
        const string Config =
            "[CM_SERVER]\n[CM_SERVICES]\nweb, web, /bin/web --token=service\n"
            + "[CM_NODE]\nnodename = n1\nhostname = n1\nkeep_alive_ip = 192.0.2.1\nnode_services = web\n";
        var state = PredictedView.AfterStart(CmConfigReader.Read(Config).Definition!);

        var hidden = HiddenState.Of(StateFile.Of(state, RunTimes.None, "2.0.0", DateTimeOffset.UnixEpoch), Of(Config));

        var read = JsonSerializer.Deserialize(hidden, ControlJson.Default.StateFile)!.ToState();
        Assert.Equal(state.Slots.Keys, read.Slots.Keys);
        Assert.Contains("/bin/web --token=***", read.DefinitionText, StringComparison.Ordinal);
    }

    private Secrets Of(string config) =>
        HostSecrets.Of(new ReportPlace(_files.Write("cm.cfg", config), new LocalSettings { SpoolDir = _files.Root }));
}
