namespace Vectron.PlacementDriver.Shared;

/// <summary>Lets a message be logged at most once in an interval. It is thread-safe.</summary>
internal sealed class LogThrottle(TimeSpan interval, TimeProvider time)
{
    private readonly Lock sync = new();
    private long? lastLineTimestamp;

    /// <summary>Returns whether the message may be logged now. If so, the next interval begins.</summary>
    public bool TryReserveLine()
    {
        lock (sync)
        {
            if (lastLineTimestamp is { } last && time.GetElapsedTime(last) < interval)
            {
                return false;
            }

            lastLineTimestamp = time.GetTimestamp();
            return true;
        }
    }

    /// <summary>Lets the next line pass at once.</summary>
    public void Reset()
    {
        lock (sync)
        {
            lastLineTimestamp = null;
        }
    }
}
