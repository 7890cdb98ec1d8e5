namespace Vectron.PlacementDriver.Testing.History;

/// <summary>A call in progress. Its outcome stays unknown unless one is recorded.</summary>
public readonly struct RecordedCall(HistoryRecorder recorder, int id)
{
    /// <summary>Records the call's response.</summary>
    public void RecordSuccess(string response) => recorder.Finish(id, Outcome.Ok, response);

    /// <summary>Records that the call definitely had no effect.</summary>
    public void RecordFailure() => recorder.Finish(id, Outcome.Failed, string.Empty);

    /// <summary>Records that the call may or may not have taken effect.</summary>
    public void RecordUnknownOutcome() => recorder.Finish(id, Outcome.Unknown, string.Empty);
}
