namespace Vectron.PlacementDriver.Testing.History;

/// <summary>A call in progress. Its outcome stays unknown unless one is recorded.</summary>
public readonly struct RecordedCall(HistoryRecorder recorder, int id)
{
    /// <summary>Records the call's answer.</summary>
    public void Ok(string answer) => recorder.Finish(id, Outcome.Ok, answer);

    /// <summary>Records that the call certainly had no effect.</summary>
    public void Failed() => recorder.Finish(id, Outcome.Failed, string.Empty);

    /// <summary>Records that the call may or may not have taken effect.</summary>
    public void Unknown() => recorder.Finish(id, Outcome.Unknown, string.Empty);
}
