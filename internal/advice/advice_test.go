package advice_test

import (
	"errors"
	"fmt"

	"caucus/internal/advice"
)

func ExampleIn() {
	err := fmt.Errorf("Boat may leak the target. %w", advice.Drop("Boat"))
	err = errors.Join(errors.New("another problem"), fmt.Errorf("ship.csv: %w", err))
	for _, a := range advice.In("no advice", nil, err, advice.ChooseTarget) {
		fmt.Println(a.Code, a.Values, a.Text)
	}
	// Output:
	// drop_columns map[columns:Boat] To train without: --drop Boat
	// choose_target map[] For another target: --label NAME
}
