using System.Text.Json.Serialization;

namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>A host that is to become a node, and its lines in cm.cfg.</summary>
/// <param name="Name">Its nodename; null: the first part of its hostname.</param>
/// <param name="Address">Its <c>keep_alive_ip</c>.</param>
public sealed record NewNode(string? Name, string Hostname, string Address, bool IsWitness)
{
    /// <summary>Limit of DNS.</summary>
    private const int HostnameCharsMax = 253;

    /// <inheritdoc cref="NodeDefinition.IsBehindNat"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBehindNat { get; init; }

    public NodeId Id() => new(Name ?? Hostname.Split('.')[0]);

    /// <summary>The values come from another host, and must not add lines of their own to the file.</summary>
    /// <returns>The fault with its remedy; null: the values can be written.</returns>
    public string? WhyNot()
    {
        if (!IsPlain(Hostname, HostnameCharsMax))
            return $"the hostname {Diagnostic.Shown(Hostname)} cannot be used; set one with hostnamectl";
        if (!IsPlain(Id().Value, CmLimits.NameLengthMax))
        {
            return $"the nodename {Diagnostic.Shown(Id().Value)} cannot be used; "
                + "give one of letters, digits, dots and dashes with --name";
        }
        return Addresses.TryNormalize(Address, out var address) && address == Address
            ? null
            : $"{Diagnostic.Shown(Address)} is not an IP address; give one of this host with --address";
    }

    /// <summary>The file of a cluster that has only this node.</summary>
    public string FirstFile() =>
        AddTo(
            """
            # Change this file with drcm config edit; add a node with drcm node invite.
            # man cm.cfg describes all sections.
            [CM_SERVER]

            """
        );

    /// <summary>The file with the section of this node at its end. Everything else stays as it is.</summary>
    public string AddTo(string file)
    {
        file = LineEnds.Plain(file);
        var section =
            $"{(file.EndsWith('\n') ? "" : "\n")}\n[CM_NODE]\nnodename = {Id()}\nhostname = {Hostname}\n"
            + $"keep_alive_ip = {Address}\n{(IsWitness ? "witness = 1\n" : "")}"
            + (IsBehindNat ? "behind_nat = 1\n" : "");
        return file + (file.Contains("\r\n", StringComparison.Ordinal) ? section.ReplaceLineEndings("\r\n") : section);
    }

    private static bool IsPlain(string name, int charsMax) =>
        name.Length > 0
        && name.Length <= charsMax
        && char.IsAsciiLetterOrDigit(name[0])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
}
