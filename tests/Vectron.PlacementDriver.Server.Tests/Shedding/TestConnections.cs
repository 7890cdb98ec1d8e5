using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

/// <summary>Creates connections and calls without a network.</summary>
internal static class TestConnections
{
    public static ClientConnection Create(string address = "10.0.0.1") =>
        new(new DefaultConnectionContext { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), 1) });

    public static HttpContext CreateCall(string method = "ListWorkers", string address = "10.0.0.1")
    {
        var context = new DefaultHttpContext();
        context.Request.Path = $"/vectron.placementdriver.v1.PlacementService/{method}";
        context.Features.Set(Create(address));
        return context;
    }
}
