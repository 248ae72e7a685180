using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>An earlier release leaves out the fields that it does not know.</summary>
public sealed class MissingFieldTests
{
    /// <summary>Arrays outside of constructors. The compiler cannot require them, so every answer may lack
    /// them.</summary>
    private static IEnumerable<PropertyInfo> LaterArrays =>
        typeof(ControlJson)
            .Assembly.GetTypes()
            .Where(t =>
                t is { IsClass: true, IsAbstract: false, IsGenericType: false }
                && ControlJson.Default.GetTypeInfo(t) is not null
            )
            .SelectMany(t =>
                t.GetProperties()
                    .Where(p =>
                        IsArray(p.PropertyType)
                        && p.SetMethod is not null
                        && !t.GetConstructors().Any(c => c.GetParameters().Any(a => a.Name == p.Name))
                    )
            );

    [Fact]
    public void Get_ArrayThatIsMissing_IsEmpty()
    {
        Assert.Contains(LaterArrays, p => p.Name == nameof(ClusterStatus.Links));
        Assert.All(LaterArrays, p =>
            Assert.Empty(
                (System.Collections.IEnumerable)p.GetValue(RuntimeHelpers.GetUninitializedObject(p.DeclaringType!))!
            )
        );
    }

    [Fact]
    public void Read_StatusWithoutLaterFields_CanBeShownAndWrittenAgain()
    {
        const string text = """
            {"at":"2026-01-01T00:00:00+00:00","nodes":[],"slots":[],"counters":[],
            "cluster":{"node":"n1","version":"2.0.0-dev","has_quorum":true,"leader":"n1","term":1,
            "leader_changes":0,"applied":1,"state_digest":"","config_matches":true,"in_maintenance":false,
            "lease_remaining_ms":1,"dead_after_ms":1}}
            """;

        var status = JsonSerializer.Deserialize(text, ControlJson.Default.ClusterStatus)!;

        Assert.NotEmpty(Health.Of(status).Sentences);
        Assert.Contains(
            "\"links\":[]",
            JsonSerializer.Serialize(status, ControlJson.Default.ClusterStatus),
            StringComparison.Ordinal
        );
    }

    private static bool IsArray(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);
}
