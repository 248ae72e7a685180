using Drcm.Integration.Tests.Cli;
using Drcm.Node.Service.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>The routes of the HTTP port, and the parameters that each route reads. The handler is called directly,
/// without a server.</summary>
internal static class HttpQuestions
{
    public static async Task<List<string>> AllAsync()
    {
        var found = new List<string>();
        string[] ofDatabases = ["/postgres/{nickname}/primary", "/postgres/{nickname}/standby"];
        foreach (var path in ProgramWords.Like("/[a-z0-9/]*").Concat(ofDatabases))
        {
            var asked = new Parameters();
            var context = new DefaultHttpContext();
            context.Request.Method = HttpMethods.Get;
            context.Request.Path = path;
            context.Request.Query = asked;
            await new RequestHandler(
                new HttpOptions(null, ""),
                new FakeDaemon(),
                _ => Task.CompletedTask,
                CancellationToken.None
            ).HandleAsync(context, _ => Task.CompletedTask);
            if (context.Response.StatusCode == StatusCodes.Status404NotFound)
                continue;
            found.Add($"GET {path}");
            found.AddRange(asked.Names.Select(name => $"GET {path}?{name}="));
        }
        return found;
    }

    /// <summary>A query without parameters, except for <c>follow=0</c>, so that no stream stays open. Records the names
    /// that the handler looks for.</summary>
    private sealed class Parameters : IQueryCollection
    {
        public SortedSet<string> Names { get; } = new(StringComparer.Ordinal);

        public int Count => 0;

        public ICollection<string> Keys => [];

        public StringValues this[string key] => TryGetValue(key, out var value) ? value : StringValues.Empty;

        public bool ContainsKey(string key) => TryGetValue(key, out _);

        public bool TryGetValue(string key, out StringValues value)
        {
            Names.Add(key);
            value = key == "follow" ? "0" : StringValues.Empty;
            return key == "follow";
        }

        public IEnumerator<KeyValuePair<string, StringValues>> GetEnumerator() =>
            Enumerable.Empty<KeyValuePair<string, StringValues>>().GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
