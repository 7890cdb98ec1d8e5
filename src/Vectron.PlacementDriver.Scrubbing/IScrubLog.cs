namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Receives what a <see cref="ScrubFollower"/> finds.</summary>
public interface IScrubLog
{
    /// <summary>Whether the <see cref="ScrubMemory"/> is full.</summary>
    bool IsMemoryFull { get; set; }

    /// <summary>Takes the results of a round.</summary>
    void Write(ScrubOutcome report);

    /// <summary>Takes the descriptions of the pauses that are in force.</summary>
    void WritePauses(IEnumerable<string> current);

    /// <summary>Takes a failure that the scrub outlasts.</summary>
    void WriteFailure(string problem);
}
