using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>A key whose value belongs to a <typeparamref name="TOwner"/>.</summary>
/// <param name="level">The first feature level whose releases know the key. <see cref="FeatureTable"/> keeps the key
/// out of the log of clusters below that level.</param>
internal abstract class ConfigKey<TOwner>(string name, int level) : ConfigKey(name)
{
    public int Level { get; } = level;

    /// <summary>True if the value is a list, in which some values need quotes.</summary>
    public bool IsList { get; init; }

    /// <summary>The owner with the value that is given, or the default.</summary>
    public abstract TOwner Read(KeyValues values, TOwner owner);

    /// <summary>The values for the canonical text; empty if the key is left out.</summary>
    public abstract ImmutableArray<string> Write(TOwner owner);

    /// <summary>The inverse of <see cref="Write"/>.</summary>
    public abstract TOwner ReadStored(StoredPairs stored, TOwner owner);

    /// <returns><paramref name="to"/> with the value of <paramref name="from"/>.</returns>
    public abstract TOwner Copy(TOwner from, TOwner to);
}

/// <summary>A key with its own reader, because its value depends on other nodes or sections, or is a list.</summary>
internal sealed class DescribedKey<TOwner>(string name, int level) : ConfigKey<TOwner>(name, level)
{
    public required string Type { get; init; }

    public string Default { get; init; } = "";

    public required Func<TOwner, IEnumerable<string>> Written { get; init; }

    /// <summary>The inverse of <see cref="Written"/>; null if the key is never stored.</summary>
    public required Func<StoredPairs, string, TOwner, TOwner>? Stored { get; init; }

    public override string TypeText => Type;

    public override string Limits => "";

    public override string DefaultText => Default;

    public override TOwner Read(KeyValues values, TOwner owner) => owner;

    public override ImmutableArray<string> Write(TOwner owner) => [.. Written(owner)];

    public override TOwner ReadStored(StoredPairs stored, TOwner owner) =>
        Stored is null ? owner : Stored(stored, Name, owner);

    public override TOwner Copy(TOwner from, TOwner to) => to;
}

internal static class OwnedKeys
{
    public static TOwner Read<TOwner>(this ImmutableArray<ConfigKey<TOwner>> keys, KeyValues values, TOwner owner) =>
        keys.Aggregate(owner, (read, key) => key.Read(values, read));

    /// <summary>Reads all keys of a section or row of a stored text.</summary>
    /// <exception cref="StoredTextException">The text is damaged, or has a key that only a later release
    /// knows.</exception>
    public static TOwner ReadStored<TOwner>(
        this ImmutableArray<ConfigKey<TOwner>> keys,
        StoredPairs stored,
        TOwner owner
    )
    {
        var read = keys.Aggregate(owner, (read, key) => key.ReadStored(stored, read));
        stored.End();
        return read;
    }

    /// <summary>All keys that are not left out, each as <c>key=value</c> of a row.</summary>
    public static IEnumerable<string> Pieces<TOwner>(this ImmutableArray<ConfigKey<TOwner>> keys, TOwner owner)
    {
        foreach (var key in keys)
        {
            foreach (var value in key.Write(owner))
                yield return $"{key.Name}={value}";
        }
    }
}
