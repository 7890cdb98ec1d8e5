using System.Net.Sockets;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>A node survives random bytes on each of its ports.</summary>
public sealed class RandomBytesTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Node_ReceivesRandomBytesOnEveryPort_KeepsServing()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        var initialStateHash = (await cluster.GetStateHashesAsync())[0];
        var random = new Random(20_261_123);

        foreach (var address in new[] { node.Addresses.Grpc, node.Addresses.Raft, node.Addresses.Http })
        {
            for (var i = 0; i < 20; i++)
            {
                var garbage = new byte[random.Next(1, 4096)];
                random.NextBytes(garbage);
                await SendAsync(address, garbage);
            }
        }

        node.IsRunning.Should().BeTrue(node.Output);
        await node.WaitUntilReadyAsync();
        (await cluster.GetStateHashesAsync())[0].Should().Be(initialStateHash);
    }

    private static async Task SendAsync(string address, byte[] garbage)
    {
        var port = int.Parse(address.Split(':')[1], System.Globalization.CultureInfo.InvariantCulture);
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", port);
        try
        {
            await client.GetStream().WriteAsync(garbage);
        }
        catch (IOException)
        {
            // The server may close the connection before all bytes are sent.
        }
    }
}
