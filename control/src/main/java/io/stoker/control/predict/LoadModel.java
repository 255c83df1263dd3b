package io.stoker.control.predict;

/// Forecasts the logarithm of load, bin by bin. NaN is a gap, as input and as forecast.
sealed interface LoadModel permits LevelModel, SeasonalModel, HoltWinters {
    /// {@return what the reason of a decision calls it}
    String name();

    /// Takes the next bin.
    void add(double value);

    /// @param ahead 0 for the bin after the last one added
    double forecast(int ahead);
}
