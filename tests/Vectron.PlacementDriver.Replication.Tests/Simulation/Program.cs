using System.Diagnostics;
using System.Globalization;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// <c>simulate NODES FIRST LAST</c> runs a range of seeds, and <c>trace NODES SEED</c> prints every event of one seed.
/// A simulation needs a thread pool with a single thread. .NET does not allow a thread limit below the processor count,
/// so the program restarts itself with a processor count of 1.
/// </summary>
internal static class Program
{
    private static int Main(string[] arguments)
    {
        if (arguments is not (["simulate", _, _, _] or ["trace", _, _]))
        {
            Console.Error.WriteLine("simulate NODES FIRST LAST | trace NODES SEED");
            return 2;
        }

        if (Environment.ProcessorCount != 1)
        {
            using var child = Process.Start(SimulationProcess.CreateStartInfo(arguments));
            child!.WaitForExit();
            return child.ExitCode;
        }

        _ = ThreadPool.SetMinThreads(1, 1);
        if (!ThreadPool.SetMaxThreads(1, 1))
        {
            Console.Error.WriteLine("the thread pool cannot be limited to one thread");
            return 2;
        }

        var numbers = arguments[1..].Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        return arguments[0] == "trace" ? TraceSeed(numbers[0], numbers[1]) : SimulateSeeds(numbers[0], numbers[1], numbers[2]);
    }

    private static int TraceSeed(int nodeCount, int seed)
    {
        var result = SimulationRun.Run(seed, nodeCount, Console.WriteLine);
        Console.WriteLine(result);
        return result.Violation is null ? 0 : 1;
    }

    private static int SimulateSeeds(int nodeCount, int firstSeed, int lastSeed)
    {
        var (violations, events, writes, unknown, refused, reads, combinedTraceHash) = (0, 0L, 0L, 0L, 0L, 0L, 0UL);
        var stopwatch = Stopwatch.StartNew();
        for (var seed = firstSeed; seed <= lastSeed; seed++)
        {
            var result = SimulationRun.Run(seed, nodeCount);
            if (result.Violation is not null)
            {
                violations++;
                Console.WriteLine(result);
            }

            events += result.EventCount;
            writes += result.Audit.AcknowledgedWriteCount;
            unknown += result.Audit.UnknownOutcomeCount;
            refused += result.Audit.RefusedWriteCount;
            reads += result.Audit.ReadCount;
            combinedTraceHash = unchecked((combinedTraceHash * 31) + result.TraceHash);
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{nodeCount} nodes, seeds {firstSeed}-{lastSeed}: {violations} violations, trace {combinedTraceHash:x16}, {events} events, {writes} writes acknowledged, {unknown} unknown, {refused} refused, {reads} reads, {stopwatch.Elapsed.TotalSeconds:F1} s"));
        return violations == 0 ? 0 : 1;
    }
}
