namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Groups the remaining lines of a snapshot into chunks, without parsing them.</summary>
/// <param name="lineReader">The source of the lines.</param>
/// <param name="omitsInitialValues">Whether the snapshot omits properties that still have their initial value.</param>
internal sealed class SnapshotChunkReader(SnapshotLineReader lineReader, bool omitsInitialValues)
{
    private readonly Stack<SnapshotChunk> reusableChunks = [];

    /// <summary>Reads chunks lazily, up to the end of the stream or the first error.</summary>
    public IEnumerable<SnapshotChunk> ReadChunks()
    {
        SnapshotChunk chunk;
        do
        {
            chunk = ReuseOrCreateChunk();
            Fill(chunk);
            if (!chunk.IsEmpty)
            {
                yield return chunk;
            }
        }
        while (chunk.IsFull && chunk.Error is null);
    }

    /// <summary>Takes back a chunk that the caller no longer needs, so that it can be filled again.</summary>
    public void Recycle(SnapshotChunk chunk) => reusableChunks.Push(chunk);

    private SnapshotChunk ReuseOrCreateChunk() =>
        reusableChunks.TryPop(out var chunk) ? chunk : new SnapshotChunk(omitsInitialValues);

    private void Fill(SnapshotChunk chunk)
    {
        chunk.Reset(lineReader.LineNumber, lineReader.BytesConsumed);
        try
        {
            while (!chunk.IsFull)
            {
                var line = lineReader.ReadLine();
                var isEndOfStream = line.IsEmpty;
                if (isEndOfStream)
                {
                    return;
                }

                chunk.AddRawLine(line);
            }
        }
        catch (UnreadableStateException exception)
        {
            // The error is thrown only after the earlier lines are parsed, because they may be damaged too.
            chunk.RecordReadError(exception);
        }
    }
}
