using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class CallGateTests : IDisposable
{
    private readonly CallGate gate = new();

    public void Dispose() => gate.Dispose();

    [Fact]
    public void Close_WhenIdle_CompletesImmediately()
    {
        gate.TryEnter().Should().BeTrue();
        gate.Leave();

        gate.CloseAsync().IsCompletedSuccessfully.Should().BeTrue();
        gate.TryEnter().Should().BeFalse();
    }

    [Fact]
    public async Task Close_WithCallsInFlight_CompletesAfterTheLastCall()
    {
        gate.TryEnter();
        gate.TryEnter();

        var closeTask = gate.CloseAsync();
        gate.Leave();
        closeTask.IsCompleted.Should().BeFalse();
        gate.Leave();

        await closeTask.WaitAsync(TimeSpan.FromSeconds(30));
        gate.InFlightCount.Should().Be(0);
    }
}
