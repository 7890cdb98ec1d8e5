namespace Vectron.PlacementDriver.Health;

/// <summary>An entry of <see cref="Checks"/>: the name of a check, and how its findings relate to others.</summary>
public sealed class CheckDefinition(string name, ClientImpact impact = ClientImpact.Unknown)
{
    /// <summary>The name in findings and metrics. It never changes, because scripts and alerts match it.</summary>
    public string Name => name;

    /// <summary>Whether what it finds can fail a client's call, even if the finding is only a risk.</summary>
    internal ClientImpact Impact => impact;

    /// <summary>
    /// The checks whose findings this one can cause. A summary puts such a finding beneath this one's only if both
    /// concern the same workers, shards or nodes, or if one of them <see cref="IsClusterWide"/>.
    /// </summary>
    internal CheckDefinition[] Explains { get; init; } = [];

    /// <summary>The checks whose lines add nothing to this one's, if this one covers all of their shards.</summary>
    internal CheckDefinition[] Implies { get; init; } = [];

    /// <summary>
    /// The checks that only guess what this one has seen. If its finding has essential advice, a summary leaves out
    /// theirs for the same workers and nodes.
    /// </summary>
    public CheckDefinition[] Overrules { get; init; } = [];

    /// <summary>Whether a finding that names no worker, shard or node concerns all of them.</summary>
    internal bool IsClusterWide { get; init; }

    /// <summary>Above 0, the findings precede even errors, and are preferred as causes. The highest is first.</summary>
    internal int Precedence { get; init; }

    /// <summary>Whether it finds failing reads and writes, data that is about to be lost, or a likely cause.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Whether its risks describe how the cluster was set up, so that they can wait in an outage.</summary>
    internal bool IsAboutSetup { get; init; }
}
