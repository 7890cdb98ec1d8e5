using System.Collections.Immutable;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Keeps notices about recent problems on this node that only an operator can fix. Other nodes can fetch the notices,
/// so <c>vectron-pd doctor</c> and the web page show them even when connected to a different node.
/// </summary>
internal sealed class OperatorNotices(TimeProvider time)
{
    private const int MaxNotices = 20;

    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private readonly Lock sync = new();
    private ImmutableArray<Notice> notices = [];

    /// <summary>Returns the notices of the last hour, oldest first.</summary>
    public ImmutableArray<string> GetRecent()
    {
        lock (sync)
        {
            notices = notices.RemoveAll(IsExpired);
            return [.. notices.Select(notice => SecretText.HidePasswords(notice.Text))];
        }
    }

    /// <summary>Adds a notice, which expires after an hour. Adding the same notice again restarts that hour.</summary>
    /// <returns>Whether the notice is new.</returns>
    public bool Add(string text)
    {
        lock (sync)
        {
            var isNew = notices.All(notice => notice.Text != text);
            var otherNotices = notices.RemoveAll(notice => notice.Text == text);
            var keptNotices = otherNotices.RemoveAll(IsExpired).TakeLast(MaxNotices - 1);
            notices = [.. keptNotices, new Notice(text, time.GetTimestamp())];
            return isNew;
        }
    }

    /// <summary>Removes a notice whose problem has ended.</summary>
    public void Remove(string text)
    {
        lock (sync)
        {
            notices = notices.RemoveAll(notice => notice.Text == text);
        }
    }

    private bool IsExpired(Notice notice) => time.GetElapsedTime(notice.Timestamp) > Lifetime;

    private readonly record struct Notice(string Text, long Timestamp);
}
