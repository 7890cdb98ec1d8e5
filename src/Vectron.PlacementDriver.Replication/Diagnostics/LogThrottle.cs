namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>Lets a message be logged at most once in an interval. It is thread-safe.</summary>
public sealed class LogThrottle(TimeSpan interval, TimeProvider time)
{
    private readonly Lock sync = new();
    private (long Timestamp, object? Subject)? lastLine;

    /// <summary>Returns whether the message may be logged now. If so, the next interval begins.</summary>
    /// <param name="subject">What the line is about. A line about something else than the last passes at once.</param>
    public bool TryReserveLine(object? subject = null)
    {
        lock (sync)
        {
            if (lastLine is { } last && Equals(last.Subject, subject) && time.GetElapsedTime(last.Timestamp) < interval)
            {
                return false;
            }

            lastLine = (time.GetTimestamp(), subject);
            return true;
        }
    }

    /// <summary>Lets the next line pass at once.</summary>
    public void Reset()
    {
        lock (sync)
        {
            lastLine = null;
        }
    }
}
