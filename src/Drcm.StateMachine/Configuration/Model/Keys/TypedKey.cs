namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>One key in a table of keys, with everything that is known about it.</summary>
internal sealed class ConfigKey<TOwner, T>(string name, int level) : ConfigKey<TOwner>(name, level)
{
    public required KeyType<T> Type { get; init; }

    public required KeyDefault<TOwner, T> Default { get; init; }

    public required Func<TOwner, T> Get { get; init; }

    public required Func<TOwner, T, TOwner> Set { get; init; }

    /// <summary>Called if the key is given. Returns false, after a finding, if it has no meaning for this
    /// owner.</summary>
    public Func<KeyValues, TOwner, bool>? HasKey { get; init; }

    /// <summary>Replaces the reader of the type if the owner determines which values are valid.</summary>
    public Func<KeyValues, TOwner, T>? ReadFor { get; init; }

    /// <summary>True if no daemon may run with a bad value.</summary>
    public bool IsFatal { get; init; }

    /// <summary>The value that the canonical text leaves out. A stored text without the key has this value in every
    /// release, so it never changes, whatever <see cref="Default"/> becomes. Null if the text always contains the key:
    /// only the first release could begin with that, because a file without a later key has to keep its text and its
    /// digest.</summary>
    public string? LeftOut { get; init; }

    public override string TypeText => Type.Name;

    public override string Limits => Type.Limits;

    public override string DefaultText => Default.Words ?? Type.Write(Default.Of(default!));

    public override TOwner Read(KeyValues values, TOwner owner)
    {
        if (ReadFor is not null)
            return Set(owner, ReadFor(values, owner));
        var otherwise = Default.Of(owner);
        var isMeaningless = values.Has(Name) && HasKey?.Invoke(values, owner) == false;
        return Set(owner, isMeaningless ? otherwise : Type.Read(values, Name, otherwise, IsFatal));
    }

    public override ImmutableArray<string> Write(TOwner owner)
    {
        var text = Type.Write(Get(owner));
        return text.Length == 0 || text == LeftOut ? [] : [text];
    }

    public override TOwner ReadStored(StoredPairs stored, TOwner owner)
    {
        if (LeftOut is not null)
            stored.AddMissing(Name, LeftOut);
        var value = Type.ReadStored(stored, Name);
        var read = Set(owner, value);
        // In this release, the key may have no meaning for this owner.
        var kept = Get(read);
        return EqualityComparer<T>.Default.Equals(kept, value) || Type.Write(kept) == Type.Write(value)
            ? read
            : throw stored.Unknown(Name);
    }

    public override TOwner Copy(TOwner from, TOwner to) =>
        EqualityComparer<T>.Default.Equals(Get(from), Get(to)) ? to : Set(to, Get(from));
}

/// <summary>The value of an absent key.</summary>
/// <param name="Words">Describes a default that depends on the owner, for people; null if the default is the same for
/// all.</param>
internal readonly record struct KeyDefault<TOwner, T>(Func<TOwner, T> Of, string? Words)
{
    public static implicit operator KeyDefault<TOwner, T>(T value) => new(_ => value, null);
}
