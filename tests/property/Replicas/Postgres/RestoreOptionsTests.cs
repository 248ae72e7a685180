using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class RestoreOptionsTests
{
    [Theory]
    [InlineData("restore", "lsn=A/ff repo=2", null)]
    [InlineData("restore_rehearse", "repo=2", null)]
    [InlineData("restore", "lsn=3000148", "--to-lsn")]
    [InlineData("restore", "lsn=0/123456789", "--to-lsn")]
    [InlineData("restore", "xid=0755", "--before-xid")]
    [InlineData("restore", "xid=2", "--before-xid")]
    [InlineData("restore", "point=", "--to-point")]
    [InlineData("restore", "point=a\nb", "--to-point")]
    [InlineData("restore", "xid=7 repo=repo2", "--repo")]
    [InlineData("restore", "xid=7 point=a", "restore")]
    [InlineData("restore_use", "", "restore")]
    [InlineData("restore_discard", "backup=F", "--backup")]
    [InlineData("restore_rehearse", "xid=7 point=a", "--rehearse")]
    public void WhyWrong_Options_NamesTheWrongOneFirst(string job, string words, string? named)
    {
        var options = RestoreOptions.Of(ImmutableArray.Create(words.Split(' ')));

        var why = new RestoreRequest("postgres:shop", job, null, null) { Options = options }.WhyWrong();

        Assert.Equal(named, why?.Split(' ')[0]);
    }
}
