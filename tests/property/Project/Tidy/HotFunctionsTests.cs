using System.Reflection;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The linker ignores a name in hot-functions.txt that is gone, so after a rename an idle daemon would cost
/// more without a word.</summary>
public sealed class HotFunctionsTests
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static;

    private static readonly Assembly[] Ours =
    [
        typeof(NodeLoop).Assembly,
        typeof(ClusterState).Assembly,
        typeof(IPeerRequests).Assembly,
    ];

    [Fact]
    public void List_EachFunctionOfDrcm_Exists()
    {
        var types = Ours.SelectMany(a => a.GetTypes()).ToLookup(NameOf, StringComparer.Ordinal);
        string[] beginnings = [.. Ours.Select(a => $"{Linked(a.GetName().Name!)}_Drcm_")];
        string[] listed =
        [
            .. File.ReadLines(Path.Combine(InterfaceList.Root, "src/Drcm.Node/hot-functions.txt"))
                .Where(line => beginnings.Any(b => line.StartsWith(b, StringComparison.Ordinal))),
        ];

        string[] gone = [.. listed.Where(line => !Exists(line, types))];

        Assert.NotEmpty(listed);
        Assert.True(gone.Length == 0, $"rename or remove, or run BENCH hot-functions:\n{string.Join('\n', gone)}");
    }

    /// <summary>Any edit can change the names of lambdas and state machines. For these, for delegates and for generic
    /// types, only the outer type has to exist.</summary>
    private static bool Exists(string line, ILookup<string, Type> types)
    {
        var name = line.Split('<')[0];
        var parts = name.Split("__", 2);
        if (types[parts[0]].FirstOrDefault() is not { } type)
            return false;
        if (parts is not [_, var member] || member.Contains("__", StringComparison.Ordinal))
            return true;
        if (type.IsSubclassOf(typeof(Delegate)))
            return true;
        return member.StartsWith('_') || type.GetMethods(Declared).Any(m => IsNamed(m, member));
    }

    /// <summary>Overloads get a number.</summary>
    private static bool IsNamed(MethodInfo method, string member) =>
        Linked(method.Name) is var name && (member == name || member.StartsWith($"{name}_", StringComparison.Ordinal));

    private static string NameOf(Type type) => Linked($"{type.Assembly.GetName().Name}.{type.FullName}");

    private static string Linked(string name) => new([.. name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_')]);
}
