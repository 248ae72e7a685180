using System.Reflection;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Reports keys that are incomplete, and fields of the configuration that no key sets.</summary>
public sealed class KeyTests
{
    [Fact]
    public void EveryField_HasAKey()
    {
        Check(LocalKeys.All);
        Check(ReplicationKeys.All, "Name", "Follows", "Group", "Directory", "Mode");
        Check(AlertKeys.All, "Channel", "Only");
        Check(
            NodeKeys.All,
            "Id",
            "Hostname",
            "KeepAliveAddresses",
            "IsActive",
            "IsWitness",
            "IsVoter",
            "Site",
            "IsBehindNat",
            "Fence",
            "HomeResources",
            "Backups",
            "HomeGroups",
            "BackupGroups"
        );
    }

    /// <summary>A node of an older release would refuse a configuration with a key that it does not know.</summary>
    [Fact]
    public void KeysThatTheFirstReleaseLacks_HaveALevel()
    {
        string[] first =
        [
            "udpport",
            "tcpport",
            "dead_node_count",
            "keep_alive_interval_ms",
            "lease_ms",
            "stop_budget_ms",
            "election_timeout_ms",
            "failback",
            "initdead",
            "self_fence",
            "arbitration_ip",
            "nodename",
            "hostname",
            "keep_alive_ip",
            "node_is_active",
            "witness",
            "voter",
            "keep_services",
            "keep_filesystems",
            "keep_applications",
            "fence",
            "exclusive",
            "start_timeout",
            "stop_timeout",
            "monitor_timeout",
            "migration_threshold",
            "probe",
            "catch_up",
            .. KindLayout
                .All.Where(k => k.Level == FeatureLevel.First)
                .SelectMany(k => new[] { k.HomeKey, k.BackupKey, k.CheckKey }),
        ];
        var shared = ClusterKeys
            .All.Select(k => (k.Name, k.Level))
            .Concat(NodeKeys.All.Select(k => (k.Name, k.Level)))
            .Concat(OptionKeys.All.Select(k => (k.Name, k.Level)));

        Assert.All(shared, k =>
            Assert.True(
                k.Level > FeatureLevel.First || first.Contains(k.Name),
                $"{k.Name}: write the feature level of its release at the end of its row in Configuration/Keys"
            )
        );
    }

    /// <summary>Nodes read the configuration from the log: a key that <see cref="StoredText"/> does not know would stop
    /// them.</summary>
    [Fact]
    public void StoredText_OfAFileWithEveryKey_IsThatDefinition()
    {
        var definition = CmConfigReader.Read(EveryKey.Text("/opt/program", "/opt", 9)).Definition!;

        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(CanonicalText.Render(definition))));
    }

    /// <summary>What <c>drcm config show --json</c> prints.</summary>
    [Fact]
    public void Values_OfAFileWithEveryKey_HaveThemAll()
    {
        var definition = CmConfigReader.Read(EveryKey.Text("/opt/program", "/opt", 9)).Definition!;

        // The file has resources that boot_alone refuses.
        Assert.Equal(
            ClusterKeys.All.Select(k => k.Name).Order(StringComparer.Ordinal),
            ConfigValues.Of(definition with { BootsAlone = true }).Keys
        );
        Assert.All(definition.Resources, r =>
            Assert.Equal([$"{r.MigrationThreshold}"], ConfigValues.Of(r)["migration_threshold"])
        );
        Assert.Equal(
            NodeKeys.All.Select(k => k.Name).Order(StringComparer.Ordinal),
            ConfigValues.OfNodes(definition).SelectMany(n => n.Keys).Distinct().Order(StringComparer.Ordinal)
        );
    }

    /// <param name="others">Fields with a reader of their own.</param>
    private static void Check<TOwner>(ImmutableArray<ConfigKey<TOwner>> keys, params string[] others)
    {
        var fields = typeof(TOwner)
            .GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(p => p.CanWrite && !others.Contains(p.Name))
            .ToArray();
        var copy = keys.Aggregate(Filled(0), (to, key) => key.Copy(Filled(1), to));
        var forgotten = fields
            .Where(f => Structure.Of(f.GetValue(copy)) != Structure.Of(f.GetValue(Filled(1))))
            .Select(f => f.Name)
            .ToArray();
        Assert.True(
            forgotten.Length == 0,
            $"no key sets {string.Join(", ", forgotten)} of {typeof(TOwner).Name}: add a row to its table in "
                + "Configuration/Keys"
        );

        TOwner Filled(int value)
        {
            var owner = (TOwner)System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(typeof(TOwner));
            foreach (var field in fields)
                field.SetValue(owner, Value(field.PropertyType, value));
            return owner;
        }
    }

    private static object Value(Type type, int value) =>
        type == typeof(bool) ? value == 1
        : type == typeof(TimeSpan) ? TimeSpan.FromSeconds(value)
        : type == typeof(ImmutableArray<string>) ? ImmutableArray.Create($"{value}")
        : type == typeof(ImmutableSortedDictionary<ResourceKind, TimeSpan>)
            ? KindLayout.All.ToImmutableSortedDictionary(k => k.Kind, _ => TimeSpan.FromSeconds(value))
        : type.IsEnum ? Enum.ToObject(type, value)
        : Convert.ChangeType(value, type, provider: null);
}
