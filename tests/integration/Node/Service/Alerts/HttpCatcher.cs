using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>A real HTTP server for one request. It answers with a given status.</summary>
internal sealed class HttpCatcher : IDisposable
{
    private readonly HttpListener _listener;

    public HttpCatcher() => (_listener, Url) = Open();

    public string Url { get; }

    public void Dispose() => _listener.Close();

    /// <param name="status">HTTP status of the answer.</param>
    /// <param name="retryAfter">The Retry-After header of the answer; null: none.</param>
    public async Task<(WebHeaderCollection Headers, byte[] Body)> CatchAsync(int status, string? retryAfter = null)
    {
        var context = await _listener.GetContextAsync();
        using var body = new MemoryStream();
        await context.Request.InputStream.CopyToAsync(body);
        var headers = new WebHeaderCollection();
        foreach (var name in context.Request.Headers.AllKeys)
            headers.Add(name!, context.Request.Headers[name]);
        context.Response.StatusCode = status;
        if (retryAfter is not null)
            context.Response.Headers["retry-after"] = retryAfter;
        context.Response.Close(Encoding.ASCII.GetBytes("noted"), willBlock: true);
        return (headers, body.ToArray());
    }

    /// <summary>HttpListener cannot choose a free port, and another process may take the port that was found. So this
    /// method tries again.</summary>
    private static (HttpListener Listener, string Url) Open()
    {
        while (true)
        {
            var (listener, url) = (new HttpListener(), $"http://127.0.0.1:{FreePort.Next()}/hook/");
            listener.Prefixes.Add(url);
            try
            {
                listener.Start();
                return (listener, url);
            }
            catch (HttpListenerException)
            {
                listener.Close();
            }
        }
    }
}
