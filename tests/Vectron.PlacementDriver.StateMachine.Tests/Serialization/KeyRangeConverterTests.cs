using System.Text.Json;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

public sealed class KeyRangeConverterTests
{
    [Fact]
    public void Read_StartAndEndPresent_ReturnsTheRange() => Read("""{"start":3,"end":9}""").Should().Be(new KeyRange(3, 9));

    [Theory]
    [InlineData("""{"end":9}""")]
    [InlineData("""{"start":3}""")]
    public void Read_StartOrEndMissing_Throws(string json) => FluentActions.Invoking(() => Read(json)).Should().Throw<JsonException>();

    private static KeyRange Read(string json) => JsonSerializer.Deserialize(json, DomainJson.Default.KeyRange);
}
