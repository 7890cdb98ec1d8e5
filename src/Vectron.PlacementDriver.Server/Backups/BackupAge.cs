namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>The value of the backup age metric. It starts at zero, and any thread may read it.</summary>
internal sealed class BackupAge(TimeProvider time)
{
    private long originUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    public TimeSpan Value
    {
        get
        {
            var ageMs = time.GetUtcNow().ToUnixTimeMilliseconds() - Volatile.Read(ref originUnixMs);
            return TimeSpan.FromMilliseconds(Math.Max(0, ageMs));
        }
    }

    public void CountFrom(DateTimeOffset origin) => Volatile.Write(ref originUnixMs, origin.ToUnixTimeMilliseconds());
}
