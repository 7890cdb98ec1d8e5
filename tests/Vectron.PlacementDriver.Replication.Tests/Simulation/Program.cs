using System.Diagnostics;
using System.Globalization;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// <c>simulate NODES FIRST LAST</c> runs a range of seeds, and <c>trace NODES SEED</c> prints every event of one seed.
/// The program restarts itself with a processor count of 1, because the thread pool cannot be smaller than that count.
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
            using var child = Process.Start(SimulationProcess.StartInfo(arguments));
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
        return arguments[0] == "trace" ? Trace(numbers[0], numbers[1]) : Simulate(numbers[0], numbers[1], numbers[2]);
    }

    private static int Trace(int nodes, int seed)
    {
        var result = SimulationRun.Play(seed, nodes, Console.WriteLine);
        Console.WriteLine(result);
        return result.Violation is null ? 0 : 1;
    }

    private static int Simulate(int nodes, int first, int last)
    {
        var (violations, events, writes, unknown, refused, reads, traces) = (0, 0L, 0L, 0L, 0L, 0L, 0UL);
        var clock = Stopwatch.StartNew();
        for (var seed = first; seed <= last; seed++)
        {
            var result = SimulationRun.Play(seed, nodes);
            if (result.Violation is not null)
            {
                violations++;
                Console.WriteLine(result);
            }

            events += result.Events;
            writes += result.Audit.Writes;
            unknown += result.Audit.Unknowns;
            refused += result.Audit.Refusals;
            reads += result.Audit.Reads;
            traces = unchecked((traces * 31) + result.Trace);
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{nodes} nodes, seeds {first}-{last}: {violations} violations, trace {traces:x16}, {events} events, {writes} writes acknowledged, {unknown} unknown, {refused} refused, {reads} reads, {clock.Elapsed.TotalSeconds:F1} s"));
        return violations == 0 ? 0 : 1;
    }
}
