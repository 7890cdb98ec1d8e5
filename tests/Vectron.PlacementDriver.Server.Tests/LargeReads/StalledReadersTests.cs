using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Tests.LargeReads;

public sealed class StalledReadersTests
{
    private const long Quarter = StalledReaders.MaxBytes / 4;

    private readonly StalledReaders readers = new(NullLogger<StalledReaders>.Instance);
    private readonly List<string> aborted = [];

    [Fact]
    public void BeyondTheLimit_OnlyTheConnectionThatHoldsTheMostIsClosed()
    {
        var (old, heavy, latest) = (Connect("old"), Connect("heavy"), Connect("latest"));
        readers.Add(old, Quarter);
        readers.Add(heavy, Quarter);
        readers.Add(heavy, 2 * Quarter);
        aborted.Should().BeEmpty();

        readers.Add(latest, Quarter);
        readers.Remove(heavy, Quarter);
        readers.Add(latest, 2 * Quarter);
        aborted.Should().Equal("heavy");

        readers.Add(old, 1);
        aborted.Should().Equal("heavy", "latest");
    }

    [Fact]
    public void AnswersThatWereRead_NoLongerCount()
    {
        var connection = Connect("slow");
        for (var i = 0; i < 10; i++)
        {
            readers.Add(connection, 3 * Quarter);
            readers.Remove(connection, 3 * Quarter);
        }

        aborted.Should().BeEmpty();
    }

    private ClientConnection Connect(string name) => new(new RecordingConnection(() => aborted.Add(name)));

    private sealed class RecordingConnection(Action onAbort) : DefaultConnectionContext
    {
        public override void Abort(ConnectionAbortedException abortReason) => onAbort();
    }
}
