using System.Text.Json;
using System.Text.Json.Nodes;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Support;

/// <summary>Hides secrets in every text of the state and of the status, so that no field can be forgotten: a failure
/// may quote a password, and rows of resources may have some.</summary>
internal static class HiddenState
{
    /// <exception cref="StateSnapshotException">The state would be unreadable without its secrets.</exception>
    public static byte[] Of(StateFile file, Secrets secrets)
    {
        var definition = file.ToState().DefinitionText;
        var hidden = With(file, text => Hide(text, secrets));
        if (!IsReadable(hidden))
        {
            // A password is also the name of something, such as postgres. Names stay, and sentences lose it.
            hidden = With(file, text =>
                Hide(text, text == definition || !text.Contains(' ') ? Secrets.ByName : secrets)
            );
            _ = hidden.ToState();
        }
        return JsonSerializer.SerializeToUtf8Bytes(hidden, ControlJson.Default.StateFile);

        // Fields have limits, so a text must not grow.
        string Hide(string text, Secrets by) =>
            by.Hide(text) is var shown && (shown.Length <= text.Length || text == definition)
                ? shown
                : shown[..text.Length];
    }

    public static byte[] Of(ClusterStatus status, Secrets secrets)
    {
        var all = JsonSerializer.SerializeToNode(status, ControlJson.Default.ClusterStatus)!;
        Hide(all, secrets);
        return Encoding.UTF8.GetBytes(all.ToJsonString());
    }

    private static void Hide(JsonNode? node, Secrets secrets)
    {
        JsonNode?[] inner = node switch
        {
            JsonObject fields => [.. fields.Select(f => f.Value)],
            JsonArray items => [.. items],
            _ => [],
        };
        for (var i = 0; i < inner.Length; i++)
        {
            if (inner[i] is JsonValue value && value.TryGetValue(out string? text))
                node![i] = secrets.Hide(text);
            else
                Hide(inner[i], secrets);
        }
    }

    private static bool IsReadable(StateFile file)
    {
        try
        {
            _ = file.ToState();
            return true;
        }
        catch (StateSnapshotException)
        {
            return false;
        }
    }

    private static StateFile With(StateFile file, Func<string, string> change) =>
        file with
        {
            State = StateSnapshot.WithTexts(file.State, change),
        };
}
