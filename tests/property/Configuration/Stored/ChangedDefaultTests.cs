using System.Reflection;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Stored;

/// <summary>A release may change the default of a key. Configurations that earlier releases stored keep their meaning
/// and their text, and nodes of earlier releases read the new default from the log.</summary>
public sealed class ChangedDefaultTests
{
    private static readonly ClusterDefinition Definition = CmConfigReader
        .Read(EveryKey.Text("/opt/program", "/opt", 9))
        .Definition!;

    private static readonly MethodInfo CheckMethod = typeof(ChangedDefaultTests).GetMethod(
        nameof(CheckKey),
        BindingFlags.NonPublic | BindingFlags.Static
    )!;

    [Fact]
    public void ADefault_ChangedInAnySharedKey_LeavesStoredTextAsItIs()
    {
        var keys =
            Check(ClusterKeys.All, [Definition])
            + Check(NodeKeys.All, Definition.Nodes)
            + Check(OptionKeys.All, Definition.Resources)
            + Check(CheckKeys.All, Definition.Checks)
            + Check(ReplicationKeys.All, Definition.Replications)
            + Check(AlertKeys.All, Definition.Alerts);

        Assert.True(keys > 40, $"only {keys} keys were checked");
    }

    /// <summary>A cluster below the level of a key could not apply any file if the text of each contained the key. Then
    /// its row lacks <c>leftOut</c>.</summary>
    [Fact]
    public void AFileWithoutLaterKeys_OfAnyCluster_NeedsNoFeature() =>
        Assert.Empty(
            FeatureTable.Missing(FeatureTable.All, Sample.Good(Sample.Text()), FeatureLevel.First).Select(f => f.Name)
        );

    /// <returns>Number of the keys with a default.</returns>
    private static int Check<TOwner>(ImmutableArray<ConfigKey<TOwner>> keys, ImmutableArray<TOwner> owners)
    {
        var count = 0;
        foreach (var key in keys)
        {
            var arguments = key.GetType().GetGenericArguments();
            if (arguments.Length < 2)
                continue;
            CheckMethod
                .MakeGenericMethod(arguments)
                .Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [key, owners], culture: null);
            count++;
        }
        return count;
    }

    private static void CheckKey<TOwner, T>(ConfigKey<TOwner, T> key, ImmutableArray<TOwner> owners)
    {
        var other = (T)Other(typeof(T), owners.Select(key.Get).First()!);
        var changed = WithDefault(key, other);
        var none = new KeyValues(KeyTable.Options, default, new DiagnosticBag());
        foreach (var owner in owners)
        {
            var without = key.Set(owner, key.Default.Of(owner));
            // A key with a reader of its own finds its default there.
            var with = key.ReadFor is null ? changed.Read(none, owner) : key.Set(owner, other);

            // What is stored already.
            Assert.Equal(key.Write(without), changed.Write(without));
            Assert.Equal(key.Write(with), changed.Write(with));
            Assert.Equal(Structure.Of(without), Structure.Of(Stored(changed, key.Write(without), owner)));
            // What a file without the key means from now on, to a node of the earlier release.
            Assert.Equal(Structure.Of(with), Structure.Of(Stored(key, changed.Write(with), owner)));
        }
    }

    private static TOwner Stored<TOwner>(ConfigKey<TOwner> key, ImmutableArray<string> written, TOwner owner) =>
        key.ReadStored(StoredPairs.Of(default, written.Select(value => $"{key.Name}={value}")), owner);

    /// <summary>The same row of the table with another default.</summary>
    private static ConfigKey<TOwner, T> WithDefault<TOwner, T>(ConfigKey<TOwner, T> key, T value)
    {
        var clone = typeof(object).GetMethod("MemberwiseClone", BindingFlags.NonPublic | BindingFlags.Instance)!;
        var copy = (ConfigKey<TOwner, T>)clone.Invoke(key, null)!;
        var otherwise = new KeyDefault<TOwner, T>(_ => value, null);
        typeof(ConfigKey<TOwner, T>).GetProperty(nameof(key.Default))!.SetValue(copy, otherwise);
        return copy;
    }

    private static object Other(Type type, object value) =>
        value switch
        {
            bool isSet => !isSet,
            int number => number + 1,
            string => "http://other.example.com",
            TimeSpan span => span + TimeSpan.FromSeconds(1),
            TimeLimit limit => new TimeLimit(limit.Time + TimeSpan.FromSeconds(1)),
            FailbackPolicy => new FailbackPolicy(FailbackKind.Delayed, TimeSpan.FromSeconds(7)),
            ImmutableArray<string> words => words.Add("other"),
            Enum => Enum.GetValues(type).Cast<object>().Last(v => !v.Equals(value)),
            _ => throw new InvalidOperationException($"write another value of {type.Name} here"),
        };
}
