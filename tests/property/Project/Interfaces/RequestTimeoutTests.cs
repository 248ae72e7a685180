using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

public sealed class RequestTimeoutTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TimeoutFor_ARestoreOrItsPlan_WaitsForTheDaemon(bool isDryRun)
    {
        var request = new RestoreRequest("postgres:shop", DatabaseJobs.Rehearse, Time: null, Folder: null);

        Assert.Null(ControlProtocol.TimeoutFor(request with { IsDryRun = isDryRun }));
    }
}
