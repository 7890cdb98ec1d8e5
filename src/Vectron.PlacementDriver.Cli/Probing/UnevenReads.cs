using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Describes workers that answer, but slowly or only at a second attempt. From outside, a host that swaps looks like a
/// link that loses packets, so the texts prefer no cause.
/// </summary>
internal static class UnevenReads
{
    /// <summary>Returns a text such as "201 to 2000 ms a read, against 1 to 4 ms"; null if times are missing.</summary>
    public static string? CompareTimes(ProbeResult probe, IReadOnlyCollection<ulong> ids)
    {
        var times = probe.Durations.ToLookup(worker => ids.Contains(worker.Key), worker => worker.Value);
        return times.Count < 2
            ? null
            : $"{FormatRange(times[true])} a read, against {FormatRange(times[false])} at the others";
    }

    /// <summary>Lists everything that can make these workers slow.</summary>
    public static string NameCauses(IReadOnlyCollection<ulong> ids) =>
        $"{(ids.Count == 1 ? "its" : "their")} memory, disk, processor and network";

    /// <summary>Says what to check. Maintenance is offered only if the other workers could take over.</summary>
    public static AdviceText Advise(ProbeResult probe, IReadOnlyCollection<ulong> ids)
    {
        if (FindAffectedIds(probe).Union(ids).Count > 1)
        {
            return "check what these workers share, such as the network from here, "
                + "and the memory, disk, processor and network of each";
        }

        var id = ids.Single();
        return $"check {NameCauses(ids)}. If clients fail, and " + ShellCommand.Of("can-stop", id) + " allows it, "
            + "take it out of the routes with " + ShellCommand.Of("worker maintenance", id, "15m");
    }

    /// <summary>The workers that send heartbeats, and whose reads were slow or ever timed out or broke off.</summary>
    public static ImmutableHashSet<ulong> FindAffectedIds(ProbeResult probe) => probe.FindUnevenIds().Union(
        probe.Failures.Concat(probe.Unconfirmed)
            .Where(failure => failure is { MayBePacketLoss: true, Read.IsToSilentWorker: false })
            .Select(failure => failure.Read.Worker.WorkerId));

    private static string FormatRange(IEnumerable<TimeSpan[]> timesByWorker)
    {
        long[] ms = [.. timesByWorker.SelectMany(own => own, (_, time) => (long)Math.Ceiling(time.TotalMilliseconds))];
        var (shortest, longest) = (Display.Format(ms.Min()), Display.Format(ms.Max()));
        return shortest == longest ? $"{longest} ms" : $"{shortest} to {longest} ms";
    }
}
