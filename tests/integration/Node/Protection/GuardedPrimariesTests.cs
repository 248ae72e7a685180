using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.Node.Protection.Guarding;
using Drcm.TestHosts;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary>The guard and a listed primary, in virtual time. <c>cat</c> stands in for the server.</summary>
public sealed class GuardedPrimariesTests : IDisposable
{
    private static readonly TimeSpan LeaseEnd = TimeSpan.FromSeconds(100);

    private readonly TemporaryDirectory _directory = new();
    private readonly SafeFileHandle _nowhere = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write);
    private readonly Process _server = Process.Start(
        new ProcessStartInfo("cat") { RedirectStandardInput = true, UseShellExecute = false }
    )!;
    private readonly GuardMemory _memory;
    private readonly GuardLog _log;
    private readonly PrimaryTable _table;
    private readonly GuardedPrimaries _guard;

    public unsafe GuardedPrimariesTests()
    {
        _memory = new GuardMemory(_directory.Root, "boot-1");
        _memory.Header->DaemonId = Environment.ProcessId;
        _memory.Header->DaemonStart = ProcessStat.Of(Environment.ProcessId)!.Value.StartTime;
        _log = new GuardLog((int)_nowhere.DangerousGetHandle());
        _table = new PrimaryTable(_directory.Root);
        _table.Attach(isSameBoot: true, LeaseEnd);
        _table.List(0, ProcessStat.Of(_server.Id)!.Value, TimeSpan.Zero);
        _guard = new GuardedPrimaries(_memory, _directory.Root, _log);
    }

    public void Dispose()
    {
        _server.Kill();
        foreach (var part in (IDisposable[])[_server, _guard, _table, _log, _memory, _nowhere, _directory])
            part.Dispose();
    }

    [Fact]
    public void Step_StandbysHaveConfirmedAfterTheLease_CountsFromThen()
    {
        _guard.Step(LeaseEnd);
        var wake = _guard.NextWake;
        _table.Confirm(0, LeaseEnd + TimeSpan.FromSeconds(1));

        _guard.Step(wake);

        Assert.Equal(wake + TimeSpan.FromSeconds(1), _guard.NextWake);
        Assert.True(_guard.HasAny);
    }

    /// <summary>After a rollback, the daemon neither renews nor clears what its successor had listed.</summary>
    [Fact]
    public unsafe void Step_DaemonOfAnEarlierReleaseHasStarted_HasNoDeadline()
    {
        _memory.Header->DaemonStart++;

        _guard.Step(LeaseEnd);

        Assert.Equal((TimeSpan.MaxValue, false), (_guard.NextWake, _guard.HasAny));
    }

    [Fact]
    public void Attach_AfterABoot_ForgetsThePrimaries()
    {
        _table.Attach(isSameBoot: false, leaseEnd: null);

        Assert.Equal((0, TimeSpan.Zero), (_table.ServerAt(0), _table.LeasedUntil));
    }
}
