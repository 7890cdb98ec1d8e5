namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>Counts one connection's calls of one kind that are in flight.</summary>
internal sealed class CallCounter
{
    private int count;

    /// <summary>The calls in flight.</summary>
    public int Count => Volatile.Read(ref count);

    /// <summary>Adds a call, and returns the new count.</summary>
    public int Increment() => Interlocked.Increment(ref count);

    /// <summary>Removes a call, and returns the new count.</summary>
    public int Decrement() => Interlocked.Decrement(ref count);
}
