using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Persists enums by name, so that reordering members cannot change the meaning of old entries.</summary>
internal sealed class PersistedEnumConverter<TEnum>()
    : JsonStringEnumConverter<TEnum>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where TEnum : struct, Enum;
