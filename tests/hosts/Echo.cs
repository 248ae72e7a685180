using System.Net.NetworkInformation;

namespace Drcm.TestHosts;

/// <summary>ICMP echo requests, without the program <c>ping</c>, which many machines lack.</summary>
internal static class Echo
{
    /// <param name="netns">Network namespace that asks.</param>
    /// <param name="timeout">How long to wait for the answer.</param>
    internal static Task<bool> IsAnsweredAsync(string netns, IPAddress address, TimeSpan timeout) =>
        Task.Run(() => Namespaces.Within(netns, () =>
            {
                using var ping = new Ping();
                try
                {
                    return ping.Send(address, (int)timeout.TotalMilliseconds).Status == IPStatus.Success;
                }
                catch (PingException)
                {
                    // There is no route, or the neighbour did not answer.
                    return false;
                }
            }));
}
