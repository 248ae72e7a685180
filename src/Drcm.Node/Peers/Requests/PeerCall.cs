using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Drcm.Consensus.Transport;

namespace Drcm.Node.Peers.Requests;

/// <summary>Both ends of a request between nodes whose question and answer are JSON.</summary>
/// <param name="kind">One of <see cref="PeerKind"/>.</param>
internal sealed class PeerCall<TQuestion, TAnswer>(
    byte kind,
    JsonTypeInfo<TQuestion> questions,
    JsonTypeInfo<TAnswer> answers
)
    where TQuestion : class
    where TAnswer : class
{
    /// <exception cref="PeerUnreachableException">There was no answer, or none that can be read.</exception>
    public async Task<TAnswer> AskAsync(
        IPeerRequests peers,
        string node,
        TQuestion question,
        CancellationToken cancellationToken
    )
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(question, questions);
        var answer = await peers.AskAsync(node, kind, body, cancellationToken);
        return Read(answer, answers)
            ?? throw new PeerUnreachableException(
                $"{node} gave an answer that this release cannot read",
                mayHaveArrived: true
            );
    }

    /// <param name="answer">Receives the name of the node that asks.</param>
    /// <param name="refuse">Makes the answer to a question that cannot be read, from the reason. Without it, such a
    /// request fails.</param>
    public void Serve(
        IPeerRequests peers,
        Func<string, TQuestion, CancellationToken, Task<TAnswer>> answer,
        Func<string, TAnswer>? refuse = null
    ) => peers.Serve(kind, async (asked, cancellationToken) =>
        {
            if (Read(asked.Body, questions) is { } question)
                return Write(await answer(asked.From, question, cancellationToken));
            var why = $"the request of {asked.From} cannot be read: use the same release on both nodes";
            return Write(refuse is null ? throw new JsonException(why) : refuse(why));
        });

    private ReadOnlyMemory<byte> Write(TAnswer answer) => JsonSerializer.SerializeToUtf8Bytes(answer, answers);

    private static T? Read<T>(ReadOnlyMemory<byte> bytes, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(bytes.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
