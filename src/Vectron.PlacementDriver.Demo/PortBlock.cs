using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Demo;

/// <summary>
/// The loopback ports of all nodes. Node 1 usually has 6001, 7001 and 8001. If any port of the block is taken, the
/// whole block moves up by ten, because the free ports may belong to a stopped node of another cluster.
/// </summary>
internal sealed class PortBlock : IDisposable
{
    private const int GrpcBase = 6000;
    private const int RaftBase = 7000;
    private const int HttpBase = 8000;
    private const int OffsetStep = 10;
    private const int OffsetLimit = 1000;

    private readonly int offset;

    // A demo claims its block by binding one UDP port. Other demos then skip the block even while no node listens.
    private readonly Socket claim = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    private PortBlock(int offset) => this.offset = offset;

    /// <summary>Returns the first free block. No other demo takes it until it is disposed.</summary>
    public static PortBlock Reserve()
    {
        for (var offset = 0; offset < OffsetLimit; offset += OffsetStep)
        {
            var block = new PortBlock(offset);
            if (block.TryClaim())
            {
                return block;
            }

            block.Dispose();
        }

        throw new DemoException($"127.0.0.1 has too few free ports from {GrpcBase} to {HttpBase + OffsetLimit}.");
    }

    public IPEndPoint Grpc(int nodeId) => new(IPAddress.Loopback, GrpcBase + offset + nodeId);

    public IPEndPoint Raft(int nodeId) => new(IPAddress.Loopback, RaftBase + offset + nodeId);

    public IPEndPoint Http(int nodeId) => new(IPAddress.Loopback, HttpBase + offset + nodeId);

    public void Dispose() => claim.Dispose();

    private bool TryClaim()
    {
        try
        {
            claim.Bind(Grpc(nodeId: 1));
            foreach (var nodeId in DemoCluster.NodeIds)
            {
                ThrowIfTaken(Grpc(nodeId));
                ThrowIfTaken(Raft(nodeId));
                ThrowIfTaken(Http(nodeId));
            }

            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static void ThrowIfTaken(IPEndPoint address)
    {
        // The probe listens instead of connecting, so it disturbs nobody who has the port.
        using var probe = new TcpListener(address);
        probe.Start();
    }
}
