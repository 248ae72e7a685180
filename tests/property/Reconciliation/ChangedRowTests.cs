using System.Reflection;
using Drcm.Property.Tests.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>What each changed field of a row means for a resource that was started with the former row. Every new
/// column must be listed here, with a decision. For a new option, its row in the table of keys decides.</summary>
public sealed class ChangedRowTests
{
    /// <summary>When the new value takes effect.</summary>
    public enum Counts
    {
        /// <summary>The row is another resource now: the old one is stopped, and the new one is started.</summary>
        AsAnotherResource,

        /// <summary>The running resource keeps the old value.</summary>
        FromTheNextStartOn,

        AtOnce,
    }

    /// <summary>Type, property, value of the start, new value, and when the new value takes effect.</summary>
    private static readonly (Type Type, string Property, object Started, object Row, Counts Counts)[] Decided =
    [
        (typeof(ResourceDefinition), nameof(ResourceDefinition.IsExclusive), true, false, Counts.FromTheNextStartOn),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.IsExclusive), false, true, Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.StartTimeout), Seconds(10), Seconds(5), Counts.AtOnce),
        (
            typeof(ResourceDefinition),
            nameof(ResourceDefinition.StopTimeout),
            Seconds(10),
            Seconds(5),
            Counts.FromTheNextStartOn
        ),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.StopTimeout), Seconds(10), Seconds(20), Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.MonitorTimeout), Seconds(10), Seconds(5), Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.MigrationThreshold), 3, 1, Counts.AtOnce),
        (
            typeof(ResourceDefinition),
            nameof(ResourceDefinition.Failback),
            FailbackPolicy.Auto,
            new FailbackPolicy(FailbackKind.Manual, default),
            Counts.AtOnce
        ),
        (
            typeof(ResourceDefinition),
            nameof(ResourceDefinition.Probe),
            ProbeKind.BuiltIn,
            ProbeKind.Script,
            Counts.FromTheNextStartOn
        ),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.With), "", "filesystem:disk", Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.Checks), "", "haproxy", Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.Needs), "", "service:db", Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.Answers), "", "80", Counts.AtOnce),
        (typeof(ResourceDefinition), nameof(ResourceDefinition.Apart), "", "service:db", Counts.AtOnce),
        (
            typeof(ResourceDefinition),
            nameof(ResourceDefinition.Foreign),
            ForeignPolicy.Report,
            ForeignPolicy.Stop,
            Counts.AtOnce
        ),
        (
            typeof(IpAddressDefinition),
            nameof(IpAddressDefinition.Address),
            "192.0.2.7",
            "192.0.2.8",
            Counts.AsAnotherResource
        ),
        (typeof(IpAddressDefinition), nameof(IpAddressDefinition.SkipsArpProbe), false, true, Counts.AtOnce),
        (typeof(IpAddressDefinition), nameof(IpAddressDefinition.Netmask), "24", "25", Counts.AsAnotherResource),
        (
            typeof(IpAddressDefinition),
            nameof(IpAddressDefinition.Netmask),
            "24",
            "255.255.255.0",
            Counts.FromTheNextStartOn
        ),
        (typeof(IpAddressDefinition), nameof(IpAddressDefinition.Interface), "eth0", "eth1", Counts.AsAnotherResource),
        (
            typeof(IpAddressDefinition),
            nameof(IpAddressDefinition.Interface),
            "'eth0|eth1'",
            "'eth1|eth0'",
            Counts.AsAnotherResource
        ),
        (
            typeof(IpAddressDefinition),
            nameof(IpAddressDefinition.Interface),
            "eth0",
            "'eth0|ens18'",
            Counts.FromTheNextStartOn
        ),
        (typeof(IpAddressDefinition), nameof(IpAddressDefinition.Script), "/a.sh", "/b.sh", Counts.FromTheNextStartOn),
        (
            typeof(CrontabDefinition),
            nameof(CrontabDefinition.TemplateFile),
            "/a/jobs",
            "/b/jobs",
            Counts.AsAnotherResource
        ),
        (
            typeof(CrontabDefinition),
            nameof(CrontabDefinition.InstallLocation),
            "/etc/cron.d",
            "/srv/cron.d",
            Counts.AsAnotherResource
        ),
        (typeof(CrontabDefinition), nameof(CrontabDefinition.Script), "/a.sh", "/b.sh", Counts.FromTheNextStartOn),
        (typeof(CrontabDefinition), nameof(CrontabDefinition.CatchUp), CatchUp.None, CatchUp.Once, Counts.AtOnce),
        (
            typeof(ServiceDefinition),
            nameof(ServiceDefinition.ServiceName),
            "nginx",
            "apache2",
            Counts.AsAnotherResource
        ),
        (typeof(ServiceDefinition), nameof(ServiceDefinition.Script), "/a.sh", "/b.sh", Counts.FromTheNextStartOn),
        (typeof(ApplicationDefinition), nameof(ApplicationDefinition.StopsAtBoot), false, true, Counts.AtOnce),
        (typeof(ApplicationDefinition), nameof(ApplicationDefinition.StatusProgram), "", "ask", Counts.AtOnce),
        (
            typeof(ApplicationDefinition),
            nameof(ApplicationDefinition.Restart),
            RestartPolicy.No,
            RestartPolicy.Always,
            Counts.AtOnce
        ),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.Cluster),
            "17/main",
            "18/main",
            Counts.AsAnotherResource
        ),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.Sync),
            SyncMode.Available,
            SyncMode.Always,
            Counts.AtOnce
        ),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.SyncCopies), 1, 2, Counts.AtOnce),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.HangTimeout),
            TimeSpan.FromSeconds(7),
            TimeSpan.FromSeconds(9),
            Counts.AtOnce
        ),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.KeepsLogicalSlots), false, true, Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.PhysicalSlots), "", "barman", Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.BackupCommand), "", "pgbackrest", Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.BackupMaxHours), 0, 26, Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.Programs), "", "/opt/pg/bin", Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.Remote), "", "n2", Counts.AtOnce),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.RemoteDelay),
            TimeSpan.FromSeconds(60),
            TimeSpan.FromSeconds(9),
            Counts.AtOnce
        ),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.Tls),
            ReplicationTls.Prefer,
            ReplicationTls.Require,
            Counts.AtOnce
        ),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.TlsAuthorities), "/a", "/b", Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.BeforeMove), "", "pause", Counts.AtOnce),
        (typeof(PostgresDefinition), nameof(PostgresDefinition.AfterMove), "", "resume", Counts.AtOnce),
        (
            typeof(PostgresDefinition),
            nameof(PostgresDefinition.BeforeMoveTimeout),
            TimeSpan.FromSeconds(2),
            TimeSpan.FromSeconds(9),
            Counts.AtOnce
        ),
        (typeof(ApplicationDefinition), nameof(ApplicationDefinition.User), "ann", "bob", Counts.AsAnotherResource),
        (typeof(ApplicationDefinition), nameof(ApplicationDefinition.Group), "ann", "bob", Counts.AsAnotherResource),
        (
            typeof(ApplicationDefinition),
            nameof(ApplicationDefinition.StartProgram),
            "run --port 80",
            "run --port 81",
            Counts.AsAnotherResource
        ),
        (
            typeof(ApplicationDefinition),
            nameof(ApplicationDefinition.StopProgram),
            "pkill run",
            "pkill -x run",
            Counts.FromTheNextStartOn
        ),
        (typeof(ApplicationDefinition), nameof(ApplicationDefinition.EnsureScript), "", "look", Counts.AtOnce),
        (
            typeof(FilesystemDefinition),
            nameof(FilesystemDefinition.Source),
            "/dev/sdb1",
            "/dev/sdc1",
            Counts.AsAnotherResource
        ),
        (
            typeof(FilesystemDefinition),
            nameof(FilesystemDefinition.Source),
            "UUID=0c1f",
            "/dev/disk/by-uuid/0c1f",
            Counts.FromTheNextStartOn
        ),
        (
            typeof(FilesystemDefinition),
            nameof(FilesystemDefinition.Target),
            "/srv/a",
            "/srv/b",
            Counts.AsAnotherResource
        ),
        (
            typeof(FilesystemDefinition),
            nameof(FilesystemDefinition.Target),
            "/srv/a",
            "/srv//a/",
            Counts.FromTheNextStartOn
        ),
        (
            typeof(FilesystemDefinition),
            nameof(FilesystemDefinition.Script),
            "/a.sh --type ext4",
            "/a.sh --type xfs",
            Counts.FromTheNextStartOn
        ),
    ];

    private static readonly ResourceDefinition[] Samples =
    [
        .. KindLayout.All.Select(k => new StandIn(1, "r", "/demo", "/a.sh", "ann:ann").Of(new ResourceId(k.Kind, "r"))),
    ];

    [Fact]
    public void EveryFieldOfEveryRow_IsDecided()
    {
        var fields = Samples
            .Select(s => s.GetType())
            .SelectMany(t =>
                t.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                    .Where(p => p.CanWrite && p.Name != nameof(ResourceDefinition.Id))
                    .Select(p =>
                        $"{(p.DeclaringType == typeof(ResourceDefinition) ? p.DeclaringType : t).Name}.{p.Name}"
                    )
            );
        var undecided = fields
            .Except(Decided.Select(d => $"{d.Type.Name}.{d.Property}"))
            .Except(SetByOptions())
            .ToArray();
        Assert.True(
            undecided.Length == 0,
            $"decide in {nameof(ResourceDefinition.IsAnotherThan)} or {nameof(ChangedRow)}, and say here, "
                + $"what a change of {string.Join(", ", undecided)} means for a running resource"
        );
    }

    [Fact]
    public void EachChange_CountsWhenItIsDecidedTo()
    {
        foreach (var (type, name, before, after, counts) in Decided)
        {
            foreach (var sample in Samples.Where(type.IsInstanceOfType))
            {
                var property = type.GetProperty(name)!;
                var (started, row) = (With(sample, property, before), With(sample, property, after));
                var what = $"{sample.GetType().Name}.{name}: {before} -> {after}";
                Assert.True(counts == Counts.AsAnotherResource == started.IsAnotherThan(row), what);
                var running = ChangedRow.WhileRunning(started, row);
                Assert.True(Equals(running, counts == Counts.AtOnce ? row : started), $"{what}, running by {running}");
            }
        }
    }

    /// <summary>Otherwise a resource would return to a node that cannot run it because somebody has changed its
    /// failback.</summary>
    [Fact]
    public void IsAnotherStart_OptionOnlyDecidesWhereItRuns_IsNone()
    {
        string[] placement =
        [
            "MigrationThreshold",
            "Failback",
            "Apart",
            "Foreign",
            "CatchUp",
            "Sync",
            "SyncCopies",
            "HangTimeout",
            "BeforeMove",
            "AfterMove",
            "BeforeMoveTimeout",
            "Remote",
            "RemoteDelay",
            "Tls",
            "TlsAuthorities",
            "KeepsLogicalSlots",
            "PhysicalSlots",
            "BackupCommand",
            "BackupMaxHours",
            "Programs",
        ];
        foreach (var (type, name, before, after, _) in Decided)
        {
            foreach (var sample in Samples.Where(type.IsInstanceOfType))
            {
                var property = type.GetProperty(name)!;
                var isAnother = ChangedRow.IsAnotherStart(
                    With(sample, property, before),
                    With(sample, property, after)
                );
                Assert.True(
                    isAnother != placement.Contains(name),
                    $"{sample.GetType().Name}.{name}: {before} -> {after}"
                );
            }
        }
    }

    /// <summary>The fields that change when a sample gets an option of a file that uses every option.</summary>
    private static IEnumerable<string> SetByOptions() =>
        from row in CmConfigReader.Read(EveryKey.Text("/a.sh", "/demo", 1)).Definition!.Resources
        let sample = Samples.Single(s => s.Id.Kind == row.Id.Kind)
        from key in OptionKeys.All
        let changed = key.Copy(row, sample)
        from field in sample.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where field.CanWrite && !Equals(field.GetValue(sample), field.GetValue(changed))
        select $"{field.DeclaringType!.Name}.{field.Name}";

    private static ResourceDefinition With(ResourceDefinition row, PropertyInfo property, object value)
    {
        // "with" makes a copy, although no value changes.
        var copy = row with { MigrationThreshold = row.MigrationThreshold };
        property.SetValue(copy, value);
        return copy;
    }

    private static TimeLimit Seconds(int seconds) => TimeSpan.FromSeconds(seconds);
}
