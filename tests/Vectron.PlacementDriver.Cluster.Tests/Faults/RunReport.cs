using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>The result of one fault injection run.</summary>
/// <param name="Seed">Reproduces the choice of faults and calls, but not their exact timing.</param>
/// <param name="Ground">The kind of cluster: "namespaces" or "proxies".</param>
/// <param name="Rounds">The faults.</param>
/// <param name="Checked">The number of calls that were checked.</param>
/// <param name="Unknown">How many of those had an unknown outcome.</param>
/// <param name="Settled">How many unknown outcomes the committed log resolved.</param>
/// <param name="Keys">The number of keys, each of which was checked separately.</param>
/// <param name="Undecided">The keys whose check hit the search limit.</param>
/// <param name="Violations">Calls that are not linearizable or that contradict the committed log.</param>
/// <param name="StatesEqual">Whether all nodes ended in the same state.</param>
internal sealed record RunReport(
    int Seed, string Ground, ImmutableArray<Round> Rounds, int Checked, int Unknown, int Settled, int Keys, ImmutableArray<string> Undecided,
    ImmutableArray<string> Violations, bool StatesEqual);
