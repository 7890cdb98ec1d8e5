using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>A program whose state does not fit into its heap says so, ends, and blames no data.</summary>
[Trait("Category", "Long")]
public sealed class OutOfMemoryTests
{
    private const string HeapLimitVariable = "DOTNET_GCHeapHardLimit";
    private const string TwentyMebibytes = "1400000";
    private const string TwelveMebibytes = "C00000";
    private const string LastLine = "*: out of memory, with a heap limit of 20 MiB. No damage was found: keep the *";
    private const int CollectionCount = 16;

    [LinuxFact("sends signals")]
    public async Task StartAndSalvage_WithTooLittleMemory_EndWith70AndLoseNothing()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            1, "-shards-per-collection", "4096", "-unhealthy-after", "10m", "-down-after", "20m");
        var node = cluster.Nodes[0];
        await FillAsync(node);
        node.SendSignal(Signals.Terminate);
        (await node.WaitForExitAsync()).Should().Be(0);

        node.Environment[HeapLimitVariable] = TwentyMebibytes;
        node.Start();
        (await node.WaitForExitAsync()).Should().Be(70, node.Output);
        node.Output.Should().NotContain("is damaged").And.Match(LastLine);

        // This leaves no memory even for the libraries' exit handlers.
        node.Environment[HeapLimitVariable] = TwelveMebibytes;
        node.Start();
        (await node.WaitForExitAsync()).Should().Be(70, node.Output);

        var directory = cluster.GetDataDirectory(node);
        var backup = directory + ".jsonl";
        var salvage = await DriverProgram.RunWithVariableAsync(
            HeapLimitVariable, TwentyMebibytes, "salvage", directory, backup, "--accept-loss");
        salvage.Code.Should().Be(70, salvage.Error);
        salvage.Error.Should().NotContain("is damaged").And.Match(LastLine);
        File.Exists(backup).Should().BeFalse();

        node.Environment.Remove(HeapLimitVariable);
        node.Start();
        await node.WaitUntilReadyAsync();
        (await node.GetCollectionNamesAsync()).Should().HaveCount(CollectionCount);
    }

    private static async Task FillAsync(DriverProcess node)
    {
        for (var i = 0; i < 40; i++)
        {
            var worker = await node.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"worker-{i}:1", RaftAddress = $"worker-{i}:2" });
            await node.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId });
        }

        for (var i = 0; i < CollectionCount; i++)
        {
            await node.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = $"c{i}", Dimension = 8 });
        }
    }
}
