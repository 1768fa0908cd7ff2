model: randforest
