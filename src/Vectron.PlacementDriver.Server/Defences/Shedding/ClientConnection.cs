using System.Net;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// A client's connection, as a feature of its calls. Under overload, connections share the node fairly, because many
/// clients can have one address.
/// </summary>
internal sealed class ClientConnection(ConnectionContext connection)
{
    /// <summary>The client's address.</summary>
    public IPAddress Address { get; } = (connection.RemoteEndPoint as IPEndPoint)?.Address switch
    {
        null => IPAddress.None,
        { IsIPv4MappedToIPv6: true } mapped => mapped.MapToIPv4(),
        var address => address,
    };

    /// <summary>The reads in flight.</summary>
    public CallCounter Reads { get; } = new();

    /// <summary>The writes in flight.</summary>
    public CallCounter Writes { get; } = new();

    /// <summary>Returns the connection of a call; null if the call was made within this process.</summary>
    /// <remarks>Every call runs this. In a native program, the indexer is faster than the generic Get method.</remarks>
    public static ClientConnection? Of(HttpContext context) =>
        (ClientConnection?)context.Features[typeof(ClientConnection)];

    /// <summary>Closes the connection at once. That does not make its worker suspect.</summary>
    public void Abort(string reason)
    {
        connection.Features.Get<HeartbeatConnection>()?.Disregard();
        connection.Abort(new ConnectionAbortedException(reason));
    }
}
