namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>The state of a node's state machine, as the node reports it.</summary>
/// <param name="HttpAddress">The address that was queried.</param>
/// <param name="Index">The node's state index: the index of the last applied entry that contained commands.</param>
/// <param name="StateHash">SHA-256 of the canonical snapshot, hexadecimal.</param>
/// <param name="Problem">Why the state could not be read; empty on success.</param>
internal sealed record NodeState(string HttpAddress, long Index, string StateHash, string Problem = "")
{
    /// <summary>Whether the node reported its state. Otherwise the index and the hash mean nothing.</summary>
    public bool WasRead => Problem.Length == 0;

    /// <summary>Creates the result for a node whose state could not be read.</summary>
    public static NodeState Unreadable(string httpAddress, string problem) =>
        new(httpAddress, Index: 0, StateHash: "", problem);
}
