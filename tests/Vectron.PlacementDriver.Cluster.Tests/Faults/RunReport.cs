using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>The result of one fault injection run.</summary>
/// <param name="Seed">A seed that reproduces the choice of faults and calls, but not their exact timing.</param>
/// <param name="Ground">
/// How network faults were injected: "namespaces" (the nodes ran in network namespaces) or "proxies" (each node ran
/// behind a TCP proxy).
/// </param>
/// <param name="Rounds">The measurements for each injected fault.</param>
/// <param name="Checked">The number of calls that were checked.</param>
/// <param name="Unknown">The number of checked calls whose outcome the client did not learn.</param>
/// <param name="Settled">The number of unknown outcomes that were resolved by reading the committed log.</param>
/// <param name="Keys">The number of keys (such as settings or worker addresses) that were checked separately.</param>
/// <param name="Undecided">The keys whose linearizability check reached its search limit without a result.</param>
/// <param name="Violations">Calls that are not linearizable or that contradict the committed log.</param>
/// <param name="StatesEqual">Whether all nodes ended in the same state.</param>
internal sealed record RunReport(
    int Seed, string Ground, ImmutableArray<FaultMeasurement> Rounds, int Checked, int Unknown, int Settled, int Keys, ImmutableArray<string> Undecided,
    ImmutableArray<string> Violations, bool StatesEqual)
{
    /// <summary>How often a follower stood early because its leader refused connections.</summary>
    public int EarlyElections { get; init; }
}
