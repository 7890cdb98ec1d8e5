using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>Pauses single threads of every node. This shows the races that a paused process hides.</summary>
internal sealed class StalledThreads : Fault
{
    private const string Compiler = "/usr/bin/cc";
    private const string SourcePath = "tests/Vectron.PlacementDriver.Cluster.Tests/Faults/stall-threads.c";

    private string folder = "";

    public override string Description => "single threads lose the processor while calls have deadlines of 1 to 300 ms";

    public override bool NeedsShortDeadlines => true;

    /// <summary>How often a thread has stalled, in all rounds that have been healed.</summary>
    public long StallCount { get; private set; }

    private string StallLog => Path.Combine(folder, "stalls");

    public override string? GetSkipReason(FaultTestCluster cluster) =>
        OperatingSystem.IsLinux() && File.Exists(Compiler) ? null : "needs Linux and a C compiler";

    // Few stalls hit the lines of a race, so this fault lasts longer than the others.
    public override TimeSpan ChooseDuration(Random random) => TimeSpan.FromSeconds(20);

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        folder = Directory.CreateTempSubdirectory("vectron-stalls-").FullName;
        var source = Path.Combine(folder, "stall.c");
        var library = Path.Combine(folder, "stall.so");

        // Shell cannot pass a path with spaces, which the repository may have.
        File.Copy(Path.Combine(Repository.Root, SourcePath), source);
        await Shell.RunAsync($"{Compiler} -shared -fPIC -o {library} {source}");
        foreach (var process in cluster.Nodes.Select(node => node.Process))
        {
            await process.KillAsync();
            process.Environment["LD_PRELOAD"] = library;
            process.Environment["STALL_LOG"] = StallLog;
            process.Start();
            process.Environment.Clear();
        }

        await cluster.WaitUntilReadyAsync();
        await File.WriteAllTextAsync(StallLog, "");
    }

    public override Task HealAsync(FaultTestCluster cluster)
    {
        StallCount += File.Exists(StallLog) ? new FileInfo(StallLog).Length : 0;
        Directory.Delete(folder, recursive: true);
        return Task.CompletedTask;
    }
}
