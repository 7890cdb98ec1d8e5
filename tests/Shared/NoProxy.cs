using System.Net;
using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.Testing;

/// <summary>
/// Makes every HTTP client and gRPC channel of a test process ignore <c>http_proxy</c>, because tests call only their
/// own servers. The variables stay set, so the programs that a test starts must ignore them by themselves.
/// </summary>
internal sealed class NoProxy : IWebProxy
{
    public ICredentials? Credentials { get; set; }

    public Uri? GetProxy(Uri destination) => null;

    public bool IsBypassed(Uri host) => true;

    [ModuleInitializer]
    internal static void Install() => HttpClient.DefaultProxy = new NoProxy();
}
