namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Counts the slow calls, including failed ones. They make the node check for overload.</summary>
internal sealed class SlowCallCounter
{
    private long count;

    /// <summary>The number of such calls since the node's start.</summary>
    public long Count => Interlocked.Read(ref count);

    /// <summary>Counts a call.</summary>
    public void Increment() => Interlocked.Increment(ref count);
}
