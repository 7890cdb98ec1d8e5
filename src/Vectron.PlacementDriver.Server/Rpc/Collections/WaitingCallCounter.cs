namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Counts the calls that wait in <see cref="FirstRoutes"/>, by connection and in total.</summary>
internal sealed class WaitingCallCounter
{
    // Guards all changes of the two counts.
    private readonly Lock sync = new();
    private readonly Dictionary<string, int> countByConnection = [];
    private int total;

    /// <summary>The number of calls that are waiting on this node.</summary>
    public int Total => Volatile.Read(ref total);

    /// <summary>Counts a call, and returns the numbers of waiting calls, including this call.</summary>
    public (int OnNode, int OnConnection) Add(string connectionId)
    {
        lock (sync)
        {
            total++;
            var countOnConnection = countByConnection.GetValueOrDefault(connectionId) + 1;
            countByConnection[connectionId] = countOnConnection;
            return (total, countOnConnection);
        }
    }

    /// <summary>Stops counting a call.</summary>
    public void Remove(string connectionId)
    {
        lock (sync)
        {
            total--;
            countByConnection[connectionId]--;
            if (countByConnection[connectionId] == 0)
            {
                countByConnection.Remove(connectionId);
            }
        }
    }
}
